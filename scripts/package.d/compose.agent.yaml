# Adds an agent that collects the logs of all containers on this machine (see docs/docker.md):
#   docker compose -f compose.yaml -f compose.agent.yaml up -d
services:
  agent:
    image: ${OKLOG_IMAGE:-oklog:0.8.0}
    user: root # Only root can read Docker's log files.
    network_mode: host # The label `host` is then the machine's name instead of the container's ID.
    command: [forward, "-api=127.0.0.1:7660", -multiline=auto, "-file=/var/lib/docker/containers/*/*-json.log", localhost]
    volumes: ["/var/lib/docker/containers:/var/lib/docker/containers:ro", "spool:/var/lib/oklog"]
    healthcheck: # Podman ignores the health check in the image.
      test: [CMD, oklog, health, -self]
      start_period: 30s
    depends_on: [oklog]
    restart: unless-stopped
    read_only: true
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
volumes:
  spool:
