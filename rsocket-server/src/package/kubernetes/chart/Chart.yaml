apiVersion: v2
name: fluxkeeper
description: A Fluxkeeper ensemble. See manual/rsocket-server/docs/kubernetes.md.
version: 0.8.0
appVersion: 0.8.0
# Peer ids come from the label apps.kubernetes.io/pod-index.
kubeVersion: ">=1.28.0-0"
