package serve

import (
	"crypto/sha256"
	"crypto/subtle"
	"errors"
	"fmt"
	"net/http"
	"strings"
)

// checkControlToken checks that the token fits into a header.
func (c *Config) checkControlToken() error {
	if strings.ContainsFunc(c.ControlToken, func(r rune) bool { return r <= ' ' || r > '~' }) {
		return errors.New("the token of the control port must be one word of ASCII characters, such as the output of: openssl rand -hex 32")
	}
	if c.ControlToken != "" && len(c.ControlToken) < goodSecret {
		c.log().Warn(fmt.Sprintf("the token of the control port can be guessed: use at least %d random characters", goodSecret))
	}
	return nil
}

// RequireToken refuses requests without Config.ControlToken, if there is one. Programs send the header
// "Authorization: Bearer TOKEN". Browsers ask for a user and a password: the password is the token.
//
// A cookie is no alternative: browsers send it to all ports of a host, and so to other local programs.
func (c *Cluster) RequireToken(next http.Handler) http.Handler {
	if c.cfg.ControlToken == "" {
		return next
	}
	want := sha256.Sum256([]byte(c.cfg.ControlToken)) // the comparison of hashes also hides the length
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		_, token, _ := r.BasicAuth()
		if scheme, rest, _ := strings.Cut(r.Header.Get("Authorization"), " "); strings.EqualFold(scheme, "Bearer") {
			token = rest
		}
		if got := sha256.Sum256([]byte(strings.TrimSpace(token))); subtle.ConstantTimeCompare(got[:], want[:]) == 1 {
			next.ServeHTTP(w, r)
			return
		}
		why := "the token is wrong"
		if token == "" {
			why = "this port needs a token"
		}
		w.Header().Set("WWW-Authenticate", `Basic realm="Trial: the password is the token"`)
		respond(w, http.StatusUnauthorized, errorBody{why + ": use simrun ctl --token-file or SIMRUN_CTL_TOKEN, the header Authorization: Bearer, or in a browser any user with the token as password"})
	})
}
