//go:build !unix

package child

func realPeers() []string { return nil }
