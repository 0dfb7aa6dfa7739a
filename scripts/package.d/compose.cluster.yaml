# Runs three nodes on one machine, so that you can try a cluster (see docs/docker.md):
#   (umask 077; head -c 32 /dev/urandom | base64 >keyring); sudo chown 100:101 keyring
#   docker compose -p oklog-cluster -f compose.cluster.yaml up -d
x-node: &node
  image: ${OKLOG_IMAGE:-oklog:0.8.0}
  command: [ingeststore, "-peer=n1,n2,n3", -cluster.keyring=/run/secrets/keyring, -drain-timeout=60s]
  environment:
    OKLOG_API_LOCAL: "true" # Refuse the host names through which a website could read the logs.
    OKLOG_UI_URL: http://localhost:7650 # Notifications link to this address.
  secrets: [keyring]
  healthcheck: # Podman ignores the health check in the image.
    test: [CMD, oklog, health, -self]
    start_period: 30s
  restart: unless-stopped
  stop_grace_period: 90s
  read_only: true
  cap_drop: [ALL]
  security_opt: ["no-new-privileges:true"]
services:
  n1:
    <<: *node
    hostname: n1
    # Anyone who can connect to these ports can read and erase logs. Read docs/access.md before you remove 127.0.0.1.
    ports: ["127.0.0.1:7650-7652:7650-7652"]
    volumes: ["n1:/var/lib/oklog"]
  n2:
    <<: *node
    hostname: n2
    volumes: ["n2:/var/lib/oklog"]
  n3:
    <<: *node
    hostname: n3
    volumes: ["n3:/var/lib/oklog"]
secrets:
  keyring:
    file: ./keyring
volumes:
  n1:
  n2:
  n3:
