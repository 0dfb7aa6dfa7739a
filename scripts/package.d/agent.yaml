# Settings for oklog-agent.service, which sends this machine's logs to oklog.
# To use an optional setting, remove the # in front of it. See /usr/share/doc/oklog/docs/agent.md for details.
#
# Changes to "inputs" take effect within seconds. After any other change, run: sudo systemctl restart oklog-agent
# If you save an invalid file, a running agent keeps its previous settings and logs the error (journalctl -u oklog-agent).
# To check this file, run: oklog forward -config /etc/oklog/agent.yaml -config.check

# Send lines to these nodes. The agent discovers the cluster's other nodes through them.
# List several, so that the agent can also connect if it starts while one of them is down.
ingesters: [localhost:7651]

# You can also set any flag from "oklog help forward -all", without the dash. This one adds a label to every line.
#label: {env: prod}

inputs:
  # Follow the files that match these patterns.
  - path: [/var/log/**/*.log, /var/log/syslog, /var/log/messages]
    # Skip the files that match these patterns.
    #exclude: ["*.debug.log"]
    # Store a stack trace as one entry, even if the agent does not recognise the file's log format.
    #multiline: auto
    # Read at most this many bytes per second from all of these files together.
    #limit: 5MB

  # Read the systemd journal. If a syslog daemon copies the journal to the files above, its lines are stored twice.
  #- journal: this
