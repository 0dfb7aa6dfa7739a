# Shows the dashboards of the folder "oklog" beside this file in Grafana.
apiVersion: 1
providers:
  - name: oklog
    type: file
    folder: oklog
    allowUiUpdates: true
    options:
      path: /etc/grafana/provisioning/dashboards/oklog
