// Command runner checks a part of what package toy does.
package main

import (
	"trial/tools/mutation/planted"
	"trial/toy"
)

func main() {
	planted.Serve(16<<20, func(seed uint64) planted.Outcome {
		toy.Both(false, func() bool { return false })
		toy.Repeat(2, func() {})
		toy.Wait(false)
		a, none := &toy.Account{Balance: 3}, (*toy.Account)(nil)
		switch {
		case seed == 1:
			return planted.Outcome{Failure: "false alarm", Replay: "replay 1"}
		case none.Pay(1), !a.Pay(int(seed)):
			return planted.Outcome{Failure: "wrong answer"}
		case a.Balance != 3-int(seed):
			return planted.Outcome{Failure: "wrong balance"}
		}
		return planted.Outcome{}
	})
}
