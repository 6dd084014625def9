a request without a route gets 503 with the site's certificate after the container has stopped:
  - |
    <!doctype html>
    <html lang="en">
    <meta name="viewport" content="width=device-width">
    <title>Temporarily unavailable</title>
    <h1>Temporarily unavailable</h1>
    <p>This site is not available right now. Please try again in a moment.</p>
    </html>
