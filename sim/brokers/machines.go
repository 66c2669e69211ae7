package brokers

import (
	"cmp"
	"errors"
	"fmt"
	"syscall"

	"go.yaml.in/yaml/v3"

	"trial/checks/wiretap"
	"trial/sim/cluster/plan"
	"trial/sim/linux"
	"trial/sim/linux/supervisor"
)

// Machines is what a description says with the keys of trial.yaml.
type Machines struct {
	Services []plan.Service
	// Programs returns the same services for one run.
	Programs func() []*linux.Service
	// Env has the variables of a broker, whose values are templates.
	Env []string
	// Image is nil if the brokers have the files of this computer.
	Image *Image
	// Notes say what the description may not mean as its author expects.
	Notes []string
}

// Image is the container image of the brokers.
type Image struct {
	Root                  *supervisor.Root
	Command, Env, Volumes []string
	Dir                   string
	Stop                  syscall.Signal // 0 if it names none
	// Split returns the arguments of a command. Many images have no shell, so only a script gets one.
	Split func(command string) ([]string, error)
}

// MachineReader reads these keys from the file of a description.
type MachineReader func(file string) (*Machines, error)

// machineKeys are those of a node that a MachineReader reads.
type machineKeys struct {
	Image       yaml.Node `yaml:"image"`
	Build       yaml.Node `yaml:"build"`
	User        yaml.Node `yaml:"user"`
	Environment yaml.Node `yaml:"environment"`
	EnvFile     yaml.Node `yaml:"env_file"`
}

func (k *machineKeys) hasImage() bool { return !k.Image.IsZero() || !k.Build.IsZero() }

func (k *machineKeys) given() bool {
	return k.hasImage() || !k.User.IsZero() || !k.Environment.IsZero() || !k.EnvFile.IsZero()
}

// readMachines completes a description that has keys of trial.yaml.
func (d *Description) readMachines(file string, read MachineReader) error {
	switch {
	case d.Services.IsZero() && !d.Node.Keys.given():
		return nil
	case read == nil:
		return errors.New("a description with services, an image or an environment needs a MachineReader")
	}
	m, err := read(file)
	if err != nil {
		return err
	}
	d.machines, d.Node.env, d.Node.image = *m, m.Env, m.Image
	if m.Image != nil && len(m.Image.Volumes) == 1 { // its broker keeps the data there by default
		d.data = m.Image.Volumes[0]
	}
	if err := d.Node.checkTemplates("node"); err != nil {
		return fmt.Errorf("%s: %w", file, err)
	}
	return nil
}

// root returns the files of the role's machines, or nil for those of this computer.
func (r *Role) root() *supervisor.Root { return cmp.Or(r.image, &Image{}).Root }

func (r *Role) stopSignal() syscall.Signal {
	if r.Stop == "" && r.image != nil && r.image.Stop != 0 {
		return r.image.Stop
	}
	return stopSignals[r.Stop]
}

// Services is for plan.ServicesOf. An upgrade replaces only the brokers.
func (d *driver) Services() []plan.Service { return d.first.machines.Services }

// StoreErrors returns the errors that plans can give to statements.
func (*driver) StoreErrors() []string { return wiretap.StoreErrorNames() }
