# A three-node cluster on Kubernetes, with one volume per node.
# docs/guides/deployment.md#on-kubernetes has the commands.
apiVersion: v1
kind: ConfigMap
metadata:
  name: concordat
  labels: { app.kubernetes.io/name: concordat }
data:
  # All nodes share this file. @POD@ is replaced with the pod's name. Changes take effect when the pods restart.
  server.toml: |
    db_path = "/data/db"
    bindaddress = "0.0.0.0:8443"

    [api]
    tls_cert = "/tls/tls.crt"
    tls_key = "/tls/tls.key"

    [replication]
    origin = "repl://@POD@.concordat:8444"
    bindaddress = "0.0.0.0:8444"
  # Initialises a pod that has an empty volume, either as the first node of a cluster or by joining with a token.
  # The operator must choose. Otherwise, a node that had lost its volume could start a second cluster.
  join.sh: |
    set -eu
    sed "s/@POD@/$POD_NAME/" /config/server.toml > /data/server.toml
    if [ -e /data/joined ]; then exit; fi
    token="/tokens/$POD_NAME"
    echo "$POD_NAME has no data. Waiting for its token in the secret concordat-tokens."
    until [ -s "$token" ]; do sleep 2; done
    until [ "$(cat "$token")" = first ] || concordat join --token-file "$token"; do
      echo "$POD_NAME could not join. Retrying every minute, or as soon as the token changes."
      tried=$(cat "$token") tries=30
      while [ "$(cat "$token")" = "$tried" ] && [ $((tries -= 1)) -gt 0 ]; do sleep 2; done
    done
    touch /data/joined
---
# Gives each pod a DNS name even before it is ready, because the cluster connects back to a node while it joins.
apiVersion: v1
kind: Service
metadata:
  name: concordat
  labels: { app.kubernetes.io/name: concordat }
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: concordat }
  ports:
    - { name: replication, port: 8444 }
---
# The service for applications. It routes data API requests to any node that is ready.
apiVersion: v1
kind: Service
metadata:
  name: concordat-api
  labels: { app.kubernetes.io/name: concordat }
spec:
  selector: { app.kubernetes.io/name: concordat }
  ports:
    - { name: api, port: 443, targetPort: api }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: concordat
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: concordat }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: concordat
  labels: { app.kubernetes.io/name: concordat }
spec:
  serviceName: concordat
  replicas: 3
  # Start the pods in parallel, so that a node that has lost its volume does not block the others.
  podManagementPolicy: Parallel
  selector:
    matchLabels: { app.kubernetes.io/name: concordat }
  template:
    metadata:
      labels: { app.kubernetes.io/name: concordat }
    spec:
      terminationGracePeriodSeconds: 30
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: { app.kubernetes.io/name: concordat }
      initContainers:
        - name: join
          image: concordat
          command: [tini, -g, --, sh, /config/join.sh]
          env: &env
            - name: POD_NAME
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - { name: CONCORDAT_CONFIG, value: /data/server.toml }
          securityContext: &restricted
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: config, mountPath: /config }
            - { name: tls, mountPath: /tls }
            - { name: tokens, mountPath: /tokens }
      containers:
        - name: concordat
          image: concordat
          args: [server]
          env: *env
          securityContext: *restricted
          ports:
            - { name: replication, containerPort: 8444 }
            - { name: api, containerPort: 8443 }
          # Keep serving briefly, because traffic is routed to a terminating pod until its endpoint removal has propagated.
          lifecycle: { preStop: { exec: { command: [sleep, "5"] } } }
          startupProbe:
            httpGet: &live { path: /livez, port: api, scheme: HTTPS }
            periodSeconds: 2
            failureThreshold: 300
          livenessProbe:
            httpGet: *live
            periodSeconds: 20
            timeoutSeconds: 10
          readinessProbe:
            httpGet: { path: /readyz, port: api, scheme: HTTPS }
            periodSeconds: 5
            timeoutSeconds: 5
          resources:
            requests: { cpu: 100m, memory: 256Mi }
            limits: { memory: 1Gi }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: tls, mountPath: /tls }
      volumes:
        - name: config
          configMap: { name: concordat }
        - name: tls
          # 288 is 0440 in octal. Concordat rejects a world-readable key.
          secret: { secretName: concordat-tls, defaultMode: 288 }
        - name: tokens
          secret: { secretName: concordat-tokens, defaultMode: 288, optional: true }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 10Gi } }
