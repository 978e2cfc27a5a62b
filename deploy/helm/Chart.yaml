apiVersion: v2
name: tallyworks
description: Real-time sales figures, commissions and alerts on Kafka and Redis
type: application
version: 0.10.0
appVersion: 0.10.0
kubeVersion: ">=1.27.0-0"
