package wiretap_test

import (
	"crypto/sha1"
	"fmt"
	"slices"
	"testing"

	"trial/checks/wiretap"
)

func TestAScriptGetsTheErrorsOfItsFirstWrite(t *testing.T) {
	for script, command := range map[string]string{
		`return redis.call('get', KEYS[1])`:                                  "GET",
		`if redis.call("GET", KEYS[1]) then redis.call("incr", KEYS[2]) end`: "INCR",
		`redis.call('del', KEYS[1]); redis.call('set', KEYS[2], 1)`:          "DEL",
	} {
		stores := &wiretap.Stores{}
		want := sendRedis(stores, command).Errors()
		sendRedis(stores, "SCRIPT", "load", script)
		byHash := sendRedis(stores, "EVALSHA", fmt.Sprintf("%X", sha1.Sum([]byte(script)))).Errors()
		byText := sendRedis(stores, "EVAL", script).Errors()
		if !slices.Equal(byHash, want) || !slices.Equal(byText, want) {
			t.Errorf("%s gets %v, and by its hash %v, but %s gets %v", script, byText, byHash, command, want)
		}
	}
}
