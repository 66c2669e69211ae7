//go:build detruntime

package goprogram

import (
	"context"
	"encoding/json"
	"fmt"
	"os"

	"trial/sim/service/gocode"
)

func init() {
	Instrument = gocode.Build
	var r Request
	if len(os.Args) == 3 && os.Args[1] == buildFlag && json.Unmarshal([]byte(os.Args[2]), &r) == nil {
		result, _ := json.Marshal(r.build(context.Background())) // strings always encode
		fmt.Printf("\n%s", result)
		os.Exit(0)
	}
}
