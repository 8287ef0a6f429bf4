apiVersion: v1
kind: Pod
metadata: {name: batch-scheduler, namespace: kube-system}
spec:
  hostNetwork: true
  containers:
  - name: scheduler
    image: registry.example.com/kube-scheduler:v1.34.3
    command:
    - kube-scheduler
    - --config=/etc/kubernetes/scheduler-config.yaml
    - --authentication-kubeconfig=/etc/kubernetes/scheduler.conf
    - --bind-address=192.0.2.11
    - --tls-cert-file=/etc/kubernetes/pki/scheduler.crt
    - --leader-elect-retry-period=1s
