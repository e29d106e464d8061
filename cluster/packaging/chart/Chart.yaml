apiVersion: v2
name: roost
description: A chat server with end-to-end encryption, as a cluster of identical nodes
# The release workflow replaces both with the version of the program.
version: 0.0.0
appVersion: latest
kubeVersion: ">=1.30.0-0"
