/** A Kubernetes cluster for tests: a real control plane, and a kubelet that runs pods as sandboxed processes. */
package io.fluxkeeper.server.kubernetes;
