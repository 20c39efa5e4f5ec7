package io.odradek;

import java.nio.file.Path;

/** What a client needs for a broker that was started as secure. */
public final class Login {
    private final String user;
    private final String password;
    private final Path authority;

    Login(String user, String password, Path authority) {
        this.user = user;
        this.password = password;
        this.authority = authority;
    }

    public String user() {
        return user;
    }

    public String password() {
        return password;
    }

    /** The file with the certificate that clients trust, as PEM. */
    public Path authority() {
        return authority;
    }
}
