package main

const (
	codeNotLeader  = 11
	codeNoSuchKey  = 20
	codeWrongValue = 22
)

type request struct {
	Type   string `json:"type"`
	Client string `json:"client"`
	MsgID  int    `json:"msg_id"`
	Key    string `json:"key"`
	Value  int    `json:"value,omitempty"`
	From   int    `json:"from,omitempty"`
	To     int    `json:"to,omitempty"`
}

type store map[string]int

// execute applies a request, and returns the response.
func (s store) execute(r request) object {
	switch value, exists := s[r.Key]; {
	case r.Type == "write":
		s[r.Key] = r.Value
		return object{"type": "write_ok"}
	case !exists:
		return object{"type": "error", "code": codeNoSuchKey}
	case r.Type == "read":
		return object{"type": "read_ok", "value": value}
	case value != r.From:
		return object{"type": "error", "code": codeWrongValue}
	default:
		s[r.Key] = r.To
		return object{"type": "cas_ok"}
	}
}
