# Enables the metrics endpoint on port 8443. All arguments are listed, because a patch replaces the whole list.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: controller-manager
  namespace: system
spec:
  template:
    spec:
      containers:
      - name: manager
        args:
        - operator
        - --leader-elect
        - --health-probe-bind-address=:8081
        - --metrics-bind-address=:8443
        ports:
        - containerPort: 8443
          name: metrics
          protocol: TCP
