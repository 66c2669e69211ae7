//go:build unix || (js && wasm) || wasip1

package poll

func (fd *FD) detOpened() {
	if detFileHook != nil {
		detFileHook(fd.Sysfd, fd.detClose)
	}
}

func (fd *FD) detClosing() {
	if detFileHook != nil {
		detFileHook(fd.Sysfd, nil)
	}
}

// detClose is Close, but it does not wait for the references of killed goroutines. Later calls of fd return the
// error of a closed file.
func (fd *FD) detClose() {
	fd.fdmu.increfAndClose()
	fd.pd.evict()
	fd.destroy()
}
