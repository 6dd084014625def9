images and files on different engines keeps the files of a running container on host1 current, and only its data after the clean-up:
  - - "Files added on host1: ../secret, data"
    - "Files changed on host1: ../secret"
    - "Warning: host1 keeps its own version of data, which containers there have changed or may still need. To overwrite a file with your local version, use docker rollcall compose cp"
images and files on different engines needs no image for a project without files, and otherwise asks for an upgrade:
  - 'Refusal: host1 needs the image rollcall/registrator for the mounted files of a project; run "docker rollcall host upgrade"'
