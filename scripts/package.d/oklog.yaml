# Settings for oklog.service. Each key is a flag from "oklog help ingeststore -all", without the dash.
# To use a setting, remove the # in front of it, and run: sudo systemctl restart oklog
# This file overrides the environment variables in /etc/default/oklog.

# --- Storage ---
# The service stores data in these directories by default. Use a local file system.
#ingest.path: /var/lib/oklog/ingest
#store.path: /var/lib/oklog/store

# Keep lines for this long, unless their topic has its own retention rule. The default is 7d.
#store.segment-retain: 30d

# Delete old lines early if the stored data exceeds this share of the disk, or a size such as 500GB.
# By default, there is no limit.
#store.segment-retain-size: 80%

# --- Network ---
# The service accepts only local connections until you set these addresses.
# Set up access control first, because otherwise anyone who can connect can read and erase logs.
#api: tcp://0.0.0.0:7650
#ingest.fast: tcp://0.0.0.0:7651
#ingest.durable: tcp://0.0.0.0:7652

# Also accept syslog and Fluent Forward, on all network addresses.
#ingest.syslog: [udp://:5514, tcp://:5514]
#ingest.fluent: tcp://:24224

# Use this address for links in alert notifications and for single sign-on.
#ui.url: https://logs.example.com

# --- Security ---
# Allow only the clients that are listed in this file. Create their tokens with "oklog token".
#access: /etc/oklog/access

# Accept TLS connections. You can create certificates with "oklog tls".
#tls.cert: /etc/oklog/node.crt
#tls.key: /etc/oklog/node.key
#tls.ca: /etc/oklog/ca.crt

# Replace the value in password=VALUE or "password": "VALUE" with *** before lines are stored. This
# mask ends at a space or "&". See "Masks" in the manual's reference/agents.md for other cases.
#mask: ['(?i)password\W? *[=:] *"?([^"&\s]+)']

# --- Cluster ---
# Join these peers. They must be able to connect to this node's "api" and "cluster" addresses.
#peer: [n1.example.com, n2.example.com]
#cluster: tcp://0.0.0.0:7659

# Authenticate the other nodes with this secret key file, which must be the same on every node.
#cluster.keyring: /etc/oklog/keyring

# Store each line on this many nodes. The default is 2, but a single node keeps only one replica.
#store.segment-replication-factor: 2

# Name this node's rack or availability zone, so that replicas are placed in different ones.
#site: eu-west-1a

# --- Long-term storage ---
# Also keep lines in an S3 bucket. The key file has the same format as ~/.aws/credentials.
#bucket: s3://logs/prod
#bucket.region: eu-west-1
#bucket.keys: /etc/oklog/s3-credentials
#bucket.keep: 1y
