FROM python
COPY app.py version /
