module example.com/ownengine

go 1.27.0

require trial v0.0.0

require (
	github.com/anishathalye/porcupine v1.3.1 // indirect
	golang.org/x/sys v0.51.0 // indirect
)

replace trial => ../..
