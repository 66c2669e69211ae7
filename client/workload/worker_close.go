package workload

import (
	"trial/checks/history"
	"trial/clock"
	"trial/engine/timers"
)

func (w *worker) finished() bool { return true }

func (w *worker) close(then func()) {
	w.stopped = true
	if w.m == nil {
		if w.k != nil {
			w.closeClients()
		}
		then()
		return
	}
	ended := false
	end := func() {
		if !ended {
			ended = true
			w.h.StopTimer(&w.commitTimer)
			w.h.StopTimer(&w.closeTimer)
			w.k.Close()
			w.p.Close()
			then()
		}
	}
	w.closeTimer.Class, w.closeTimer.Fire = timers.Application, end
	w.h.SetTimer(&w.closeTimer, w.h.Now().Add(10*clock.Second))
	m, since := w.m, w.h.Now()
	m.Close(func() {
		if id, _ := m.Generation(); m.Left() && w.h.Observed() {
			w.h.Emit(history.MemberLeft{Group: w.run.GroupID(int32(w.cfg.Group)), ID: id, Since: since})
		}
		flush := func() {
			if w.unacknowledged > 0 && !w.awaitsOutputs() { // no other member writes the outputs of committed records
				w.p.Flush(end)
			} else {
				end()
			}
		}
		w.pool.await(flush)
	})
}
