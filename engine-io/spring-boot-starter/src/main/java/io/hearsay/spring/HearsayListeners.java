package io.hearsay.spring;

import java.lang.reflect.Method;
import java.util.Deque;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;

import io.hearsay.Gap;
import io.hearsay.Hearsay;
import io.hearsay.Message;
import org.springframework.aop.support.AopUtils;
import org.springframework.beans.factory.ObjectProvider;
import org.springframework.beans.factory.config.BeanPostProcessor;
import org.springframework.context.SmartLifecycle;
import org.springframework.core.MethodIntrospector;
import org.springframework.core.annotation.AnnotatedElementUtils;
import org.springframework.core.annotation.AnnotationUtils;
import org.springframework.util.ReflectionUtils;

/**
 * Registers the methods annotated with {@link HearsayListener} or {@link HearsayGapListener}. The listeners use
 * Spring's default lifecycle phase, which starts after the web server starts and stops before the web server stops. The
 * Hearsay node stays open until the beans that depend on it have been destroyed.
 */
final class HearsayListeners implements BeanPostProcessor, SmartLifecycle
{
    private final ObjectProvider<Hearsay> node;
    private final Deque<Runnable> subscriptions = new ConcurrentLinkedDeque<>();
    private final AtomicInteger activeCalls = new AtomicInteger();
    private final AtomicReference<Runnable> onStopped = new AtomicReference<>();
    private volatile boolean isRunning;

    HearsayListeners(final ObjectProvider<Hearsay> node)
    {
        this.node = node;
    }

    @Override
    public Object postProcessAfterInitialization(final Object bean, final String beanName)
    {
        final Class<?> type = AopUtils.getTargetClass(bean);
        if (AnnotationUtils.isCandidateClass(type, HearsayListener.class))
        {
            MethodIntrospector.selectMethods(type, (MethodIntrospector.MetadataLookup<HearsayListener>)method ->
                    AnnotatedElementUtils.findMergedAnnotation(method, HearsayListener.class))
                .forEach((method, listener) -> add(
                    bean, AopUtils.selectInvocableMethod(method, bean.getClass()), listener.value()));
            MethodIntrospector.selectMethods(type, (ReflectionUtils.MethodFilter)method ->
                    AnnotatedElementUtils.findMergedAnnotation(method, HearsayGapListener.class) != null)
                .forEach(method -> addGapListener(bean, AopUtils.selectInvocableMethod(method, bean.getClass())));
        }
        if (isRunning)
        {
            subscribe(); // Beans created after startup, such as lazy beans, are subscribed immediately.
        }
        return bean;
    }

    private void add(final Object bean, final Method method, final String topic)
    {
        final Class<?> type = method.getParameterCount() == 1 ? method.getParameterTypes()[0] : null;
        if (type != String.class && type != Message.class)
        {
            throw new IllegalStateException(
                "@HearsayListener method " + method + " must have one parameter of type String or " +
                Message.class.getName() + ".");
        }

        ReflectionUtils.makeAccessible(method);
        subscriptions.add(() -> node.getObject().subscribe(topic, message ->
            call(bean, method, type == String.class ? message.text() : message)));
    }

    private void addGapListener(final Object bean, final Method method)
    {
        if (method.getParameterCount() != 1 || method.getParameterTypes()[0] != Gap.class)
        {
            throw new IllegalStateException(
                "@HearsayGapListener method " + method + " must have one parameter of type " + Gap.class.getName() +
                ".");
        }

        ReflectionUtils.makeAccessible(method);
        // Register the listeners for lost messages first, so that they are already in place when message delivery
        // starts.
        subscriptions.addFirst(() -> node.getObject().onGap(gap -> call(bean, method, gap)));
    }

    /** Invokes a listener without holding a lock, so that a blocked listener does not block other listeners. */
    private void call(final Object bean, final Method method, final Object argument)
    {
        activeCalls.incrementAndGet();
        try
        {
            if (isRunning)
            {
                ReflectionUtils.invokeMethod(method, bean, argument);
            }
        }
        finally
        {
            activeCalls.decrementAndGet();
            notifyIfStopped();
        }
    }

    private void notifyIfStopped()
    {
        final Runnable callback = !isRunning && activeCalls.get() == 0 ? onStopped.getAndSet(null) : null;
        if (callback != null)
        {
            callback.run();
        }
    }

    private void subscribe()
    {
        for (Runnable next = subscriptions.poll(); next != null; next = subscriptions.poll())
        {
            next.run();
        }
    }

    @Override
    public void start()
    {
        isRunning = true;
        subscribe();
    }

    @Override
    public void stop()
    {
        isRunning = false;
    }

    /**
     * Stops the listeners, and runs the callback once all listener calls in progress have returned. Spring waits for
     * the callback no longer than its shutdown phase timeout.
     */
    @Override
    public void stop(final Runnable callback)
    {
        stop();
        onStopped.set(callback);
        notifyIfStopped();
    }

    @Override
    public boolean isRunning()
    {
        return isRunning;
    }
}
