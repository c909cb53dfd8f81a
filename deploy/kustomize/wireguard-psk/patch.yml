- {op: test, path: /spec/template/spec/containers/0/name, value: kube-flannel}
- op: add
  path: /spec/template/spec/containers/0/env/-
  value: {name: WIREGUARD_PSK_FILE, value: /etc/wireguard-psk/psk}
- op: add
  path: /spec/template/spec/containers/0/volumeMounts/-
  value: {name: wireguard-psk, mountPath: /etc/wireguard-psk, readOnly: true}
- op: add
  path: /spec/template/spec/volumes/-
  value: {name: wireguard-psk, secret: {secretName: wireguard-psk, items: [{key: psk, path: psk}]}}
