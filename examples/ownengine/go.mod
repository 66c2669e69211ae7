module example.com/ownengine

go 1.27.0

require trial v0.0.0

require (
	al.essio.dev/pkg/shellescape v1.6.1 // indirect
	github.com/anishathalye/porcupine v1.3.1 // indirect
	github.com/gofrs/flock v0.13.2 // indirect
	golang.org/x/sys v0.51.0 // indirect
	golang.org/x/text v0.45.0 // indirect
)

replace trial => ../..
