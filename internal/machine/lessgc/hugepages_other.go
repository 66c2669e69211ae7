//go:build !(linux && (amd64 || arm64))

package lessgc

func useHugePages(size int) {}
