package wiretap

import (
	"crypto/sha1"
	"fmt"
	"slices"
	"testing"
)

func TestAScriptGetsTheErrorsOfItsFirstWrite(t *testing.T) {
	for script, command := range map[string]string{
		`return redis.call('get', KEYS[1])`:                                  "GET",
		`if redis.call("GET", KEYS[1]) then redis.call("incr", KEYS[2]) end`: "INCR",
		`redis.call('del', KEYS[1]); redis.call('set', KEYS[2], 1)`:          "DEL",
	} {
		c := &StoreConn{stores: &Stores{}, product: redisName}
		want := c.add(command, nil, false).Errors()
		c.add("SCRIPT", []string{"load", script}, false)
		byHash := c.add("EVALSHA", []string{fmt.Sprintf("%X", sha1.Sum([]byte(script)))}, false).Errors()
		byText := c.add("EVAL", []string{script}, false).Errors()
		if !slices.Equal(byHash, want) || !slices.Equal(byText, want) {
			t.Errorf("%s gets %v, and by its hash %v, but %s gets %v", script, byText, byHash, command, want)
		}
	}
}
