package io.hearsay.spring;

import java.nio.file.Path;
import java.util.Map;

import io.hearsay.Hearsay;
import io.hearsay.HearsayBuilder;
import io.hearsay.internal.spring.HearsayOptions;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.springframework.core.env.MapPropertySource;
import org.springframework.core.env.StandardEnvironment;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

class PassphrasePropertyTest
{
    @ParameterizedTest
    @ValueSource(strings = {
        "${walnut.undefined}", "\"${walnut.undefined}\"", "# Ansible managed", "Managed by Puppet\nwalnut harbor",
        "walnut harbor # old", "walnut harbor ", "\ufeffwalnut harbor"})
    void shouldNotDeriveKeyFromAmbiguousValue(final String value, @TempDir final Path directory)
    {
        final StandardEnvironment environment = new StandardEnvironment();
        environment.getPropertySources().addFirst(new MapPropertySource("test", Map.of("hearsay.passphrase", value)));
        final HearsayBuilder builder = Hearsay.builder().bind("127.0.0.1:0").directory(directory.resolve("node"));

        final String message = assertThrows(IllegalArgumentException.class, () ->
        {
            HearsayOptions.apply(environment, builder);
            builder.build().start().close();
        }).getMessage();

        assertTrue(message.matches(".*passphrase is (ambiguous|an unresolved).*"), message);
        assertFalse(message.contains("walnut"), message);
    }
}
