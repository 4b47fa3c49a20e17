// Package lostwork lets the sampler tell the model in whatif that throttling makes a container lose work. The model embeds a
// [Flag]. An exported field would become part of the released API.
package lostwork

// Flag has no exported methods, so it adds nothing to the API of a type that embeds it.
type Flag struct{ isSet bool }

// Model is a type that embeds a [Flag].
type Model interface{ flag() *Flag }

func (f *Flag) flag() *Flag { return f }

// Set records whether the model's container is losing work.
func Set(m Model, isLosing bool) { m.flag().isSet = isLosing }

// IsSet reports whether the model's container is losing work.
func IsSet(m Model) bool { return m.flag().isSet }
