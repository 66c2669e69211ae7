// Package described runs engines whose descriptions have services and images (try/enginefile). The test binary is their broker.
package described
