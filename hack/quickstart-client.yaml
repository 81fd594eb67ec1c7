# A client pod that has only the application Secret.
apiVersion: v1
kind: Pod
metadata:
  name: quickstart-client
spec:
  automountServiceAccountToken: false
  terminationGracePeriodSeconds: 0
  securityContext:
    runAsNonRoot: true
    runAsUser: 1234
    runAsGroup: 1234
    seccompProfile: {type: RuntimeDefault}
  containers:
  - name: client
    image: docker.io/library/mysql:MYSQL_VERSION
    command: [sleep, infinity]
    securityContext:
      allowPrivilegeEscalation: false
      capabilities: {drop: [ALL]}
    volumeMounts:
    - {name: app, mountPath: /app, readOnly: true}
  volumes:
  - name: app
    secret: {secretName: my-cluster-app}
