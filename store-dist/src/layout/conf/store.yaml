# Settings of a Store node. `store server --help` lists all of them.
#
# Unchanged, this file starts a cluster of one node that only this machine can reach. For a cluster of three, edit it
# before the first start: a node keeps the name and the cluster that it was first started with.
node:
  name: n1
  data: /var/lib/store

# An address other than loopback needs the sections access and tls below.
client:
  listen: 127.0.0.1:7400
#  advertise: 10.0.0.1:7400
raft:
  listen: 127.0.0.1:7401
#  advertise: 10.0.0.1:7401

# The same on all nodes. Each member is NAME=RAFT_ADDRESS/CLIENT_ADDRESS.
#cluster:
#  name: production
#  # Change this to never once the cluster runs, so that nodes with lost disks cannot found a second one.
#  founding: all
#  members:
#    - n1=10.0.0.1:7401/10.0.0.1:7400
#    - n2=10.0.0.2:7401/10.0.0.2:7400
#    - n3=10.0.0.3:7401/10.0.0.3:7400

# The first password of the administrator root. Remove this once the cluster runs.
#access:
#  root-password-file: /etc/store/root.password

#tls:
#  mode: require
#  certificate: /etc/store/n1.pem
#  key: /etc/store/n1-key.pem
#  authorities: /etc/store/ca.pem
