package workload

import "trial/client"

// newAdmin makes the admin client of a role.
func (p *program) newAdmin() (*client.Admin, error) {
	cfg := client.DefaultAdminConfig(p.run.Bootstrap...)
	p.clientConfig(&cfg.Config)
	cfg.APITimeout = 2 * cfg.RequestTimeout
	return client.NewAdmin(p.h, cfg)
}

// adminBase is the common part of roles that send requests with an admin client periodically.
type adminBase struct {
	*program
	a          *client.Admin
	inProgress int // operations in progress
}

func (w *adminBase) boot() (err error) {
	w.a, err = w.newAdmin()
	return err
}

// pause calls then after a random time around Every.
func (w *adminBase) pause(then func()) { w.after(w.jittered(w.common.Every), then) }

func (w *adminBase) finished() bool { return w.over() && w.inProgress == 0 || w.common.Until == 0 }

func (w *adminBase) close(then func()) {
	if w.a != nil {
		w.a.Close()
	}
	then()
}

// invoke records the start of an operation in the history. The returned function records its
// result.
func (w *adminBase) invoke(why string) func(client.AdminReply) {
	record := w.AdminRequest(why)
	w.inProgress++
	return func(r client.AdminReply) {
		w.inProgress--
		record(r)
	}
}
