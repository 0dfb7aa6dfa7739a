apiVersion: v2
name: oklog
description: Runs oklog nodes, and agents that send them the logs of all containers
version: 0.8.0
appVersion: 0.8.0
