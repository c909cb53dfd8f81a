module lab/kube-probe

go 1.27.0
