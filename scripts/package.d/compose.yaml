# Runs one oklog node, with its web UI at http://localhost:7650/ui/ (see docs/docker.md):
#   docker load -i oklog-*-image.tar && docker compose up -d
services:
  oklog:
    image: ${OKLOG_IMAGE:-oklog:0.8.0}
    hostname: oklog
    command: [ingeststore, -drain-timeout=60s]
    environment:
      OKLOG_API_LOCAL: "true" # Refuse the host names through which a website could read the logs.
      OKLOG_UI_URL: http://localhost:7650 # Notifications link to this address.
    # Anyone who can connect to these ports can read and erase logs. Read docs/access.md before you remove 127.0.0.1.
    ports: ["127.0.0.1:7650-7652:7650-7652"]
    volumes: ["oklog:/var/lib/oklog"]
    healthcheck: # Podman ignores the health check in the image.
      test: [CMD, oklog, health, -self]
      start_period: 30s
    restart: unless-stopped
    stop_grace_period: 90s
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
networks:
  default:
    name: oklog_default # Other containers can join this network, whatever the project is called.
volumes:
  oklog:
    name: oklog # This is the same volume as in docker run -v oklog:/var/lib/oklog
