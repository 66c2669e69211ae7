// Package described runs engines whose descriptions have services and images (internal/brokers/enginefile). The test binary is their broker.
package described
