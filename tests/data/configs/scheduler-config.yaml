apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
clientConnection:
  kubeconfig: /etc/kubernetes/scheduler.conf
  qps: 100
leaderElection:
  leaderElect: true
  leaseDuration: 8s
  renewDeadline: 6s
  resourceNamespace: batch
  resourceName: batch-scheduler
profiles:
- schedulerName: batch
  plugins: {multiPoint: {enabled: [{name: Coscheduling}]}}
