package project

import (
	"cmp"
	"fmt"
	"path"
	"strconv"

	"github.com/compose-spec/compose-go/v2/types"
)

// Text is a config or a secret that Compose writes into a container, because it has no file of the host.
type Text struct {
	Target, Content string
	Mode, UID, GID  uint32
	// Err says why Compose would not start the container.
	Err error `json:"-"`
}

// textsOf leaves out an empty text, as Compose does.
func textsOf(model *types.Project, s *Service) (list []Text) {
	add := func(kind, dir string, use types.FileReferenceConfig, from types.FileObjectConfig) {
		t := Text{Target: cmp.Or(use.Target, use.Source), Content: contentOf(model, from), Mode: 0o444}
		if !path.IsAbs(t.Target) {
			t.Target = path.Join(dir, t.Target)
		}
		if use.Mode != nil {
			t.Mode = uint32(*use.Mode) & 0o7777
		}
		uid, wrongUser := strconv.ParseUint(cmp.Or(use.UID, "0"), 10, 32)
		gid, wrongGroup := strconv.ParseUint(cmp.Or(use.GID, "0"), 10, 32)
		t.UID, t.GID = uint32(uid), uint32(gid)
		switch _, set := model.Environment[from.Environment]; {
		case t.Content == "" && from.Environment != "" && !set:
			t.Err = fmt.Errorf("the %s %s needs the variable %s; set it in the shell or in .env", kind, use.Source, from.Environment)
		case t.Content == "":
			return
		case wrongUser != nil || wrongGroup != nil:
			t.Err = fmt.Errorf("uid and gid of the %s %s must be numbers", kind, use.Source)
		case path.Clean(t.Target) == "/":
			t.Err = fmt.Errorf("the target of the %s %s must be the path of a file", kind, use.Source)
		}
		list = append(list, t)
	}
	for _, c := range s.Secrets {
		add("secret", "/run/secrets", types.FileReferenceConfig(c), types.FileObjectConfig(model.Secrets[c.Source]))
	}
	for _, c := range s.Configs {
		add("config", "/", types.FileReferenceConfig(c), types.FileObjectConfig(model.Configs[c.Source]))
	}
	return list
}

func contentOf(model *types.Project, from types.FileObjectConfig) string {
	if from.Content != "" || from.Environment == "" { // an included file has its own variables
		return from.Content
	}
	return model.Environment[from.Environment]
}

// Secrets returns the secrets of the project. One from a variable has its value as Content.
func (p *Project) Secrets() types.Secrets {
	all := types.Secrets{}
	for name, secret := range p.model.Secrets {
		secret.Content = contentOf(p.model, types.FileObjectConfig(secret))
		all[name] = secret
	}
	return all
}
