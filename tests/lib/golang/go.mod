module odradek.compat/tweets

go 1.27.0
