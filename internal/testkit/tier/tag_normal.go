//go:build !full

package tier

const fullTag = false
