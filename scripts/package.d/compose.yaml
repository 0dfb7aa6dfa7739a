# Runs one oklog node, with its web UI at http://localhost:7650/ui/
#   docker load -i oklog-*-image.tar && docker compose up -d
name: oklog
services:
  oklog:
    image: ${OKLOG_IMAGE:-oklog:0.8.0}
    hostname: oklog
    command: [ingeststore, -drain-timeout=60s]
    # Anyone who can connect to these ports can read and erase logs. Read docs/access.md before you remove 127.0.0.1.
    ports: ["127.0.0.1:7650-7652:7650-7652"]
    volumes: ["oklog:/var/lib/oklog"]
    healthcheck: # Podman ignores the health check in the image.
      test: [CMD, oklog, health]
      start_period: 30s
    restart: unless-stopped
    stop_grace_period: 90s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
volumes:
  oklog:
    name: oklog # This is the same volume as in docker run -v oklog:/var/lib/oklog
