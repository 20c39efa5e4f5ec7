module odradek.compat/kafka-go

go 1.27.0

require (
	github.com/segmentio/kafka-go v0.4.51
	odradek.compat/tweets v0.0.0
)

require (
	github.com/klauspost/compress v1.15.9 // indirect
	github.com/pierrec/lz4/v4 v4.1.15 // indirect
)

replace odradek.compat/tweets => ../../../tests/lib/golang
