package io.hearsay.internal.core.testing;

import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.params.provider.AnnotationBasedArgumentsProvider;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.ArgumentsSource;
import org.junit.jupiter.params.support.ParameterDeclarations;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import java.util.Arrays;
import java.util.stream.Stream;

/**
 * Supplies the arguments of a parameterized test whose further seeds or sizes run only in the Maven profile "long".
 * Each string contains the comma-separated arguments of one invocation.
 */
@Target(ElementType.METHOD)
@Retention(RetentionPolicy.RUNTIME)
@ArgumentsSource(Sweep.Provider.class)
public @interface Sweep
{
    /** The cases that every build runs. */
    String[] value();

    /** The cases that the profile "long" adds. */
    String[] whenLong();

    /** Converts the annotation to arguments. */
    final class Provider extends AnnotationBasedArgumentsProvider<Sweep>
    {
        @Override
        protected Stream<Arguments> provideArguments(
            final ParameterDeclarations parameters, final ExtensionContext context, final Sweep sweep)
        {
            final int addedCount = Seeded.count(0, sweep.whenLong().length);
            return Stream.concat(Arrays.stream(sweep.value()), Arrays.stream(sweep.whenLong(), 0, addedCount))
                .map((row) -> Arguments.of((Object[])row.split(", *")));
        }
    }
}
