# oklog as a data source of Grafana, which reads it as if it were Loki.
# Copy the folders "datasources" and "dashboards" to /etc/grafana/provisioning, and restart Grafana.
apiVersion: 1
datasources:
  - name: oklog
    uid: oklog
    type: loki
    access: proxy
    # Any node, as Grafana's server reaches it.
    url: http://localhost:7650
    editable: true
    jsonData:
      maxLines: 1000
    # If the nodes have an access file, add a token that may read. Grafana takes it from its own
    # environment.
    #basicAuth: true
    #basicAuthUser: grafana
    #secureJsonData:
    #  basicAuthPassword: $OKLOG_TOKEN
